package io.balsa.typed.internal.base;

/** A value uses a command, member, constant or subtype that a schema lacks. Every build comes to this same verdict. */
public final class NotInSchemaException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Bytes from a client may have any name. */
    private static final int MAX_NAME_CHARS = 200;

    /** @param name such as {@code Add.note}, which becomes the message */
    public NotInSchemaException(String name) {
        super(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)).replaceAll("\\p{Cntrl}", "?"));
    }
}
