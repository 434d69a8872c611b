/** An application that embeds nodes. */
module balsa.program {
    requires io.balsa.lock;
}
