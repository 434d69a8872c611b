module bank {
    requires io.balsa.typed;

    opens bank to io.balsa.typed;
}
