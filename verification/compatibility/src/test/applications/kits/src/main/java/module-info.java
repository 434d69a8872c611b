module shop {
    requires io.balsa.lock;
    requires io.balsa.typed;

    opens shop to
            io.balsa.typed;
}
