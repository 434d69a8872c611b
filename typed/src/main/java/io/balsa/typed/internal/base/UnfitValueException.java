package io.balsa.typed.internal.base;

/** A type or value would not come back exactly, or bytes are no value of their type. */
public final class UnfitValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final boolean namesMember;

    public UnfitValueException(String message) {
        this(message, null, false);
    }

    public UnfitValueException(String message, Throwable cause, boolean namesMember) {
        super(message, cause);
        this.namesMember = namesMember;
    }

    public static UnfitValueException ofSubclass(Object value, String declared) {
        return new UnfitValueException("it holds a " + value.getClass().getName() + ", which is a subclass of "
                + declared + "; declare a sealed type that permits each class");
    }

    /** Names the member that has the value, unless a member within it was named already. */
    public UnfitValueException in(String member) {
        return namesMember ? this : new UnfitValueException(member + ": " + getMessage(), getCause(), true);
    }
}
