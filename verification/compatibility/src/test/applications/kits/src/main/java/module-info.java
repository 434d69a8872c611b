module shop {
    requires io.balsa.lock;
}
