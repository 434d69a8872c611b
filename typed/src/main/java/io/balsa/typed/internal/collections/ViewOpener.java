package io.balsa.typed.internal.collections;

import io.balsa.typed.internal.base.JavaTypes;
import io.balsa.typed.internal.base.UnfitValueException;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;

/**
 * Finds the collection within a {@link ReadOnlyView}. The JDK has no method for that, but it is the first object in
 * the view's documented serialized form. So a stream notes that object, and writes null in its place. Not thread-safe.
 */
public final class ViewOpener {
    /** A stream remembers each object that it has seen, and forgetting them costs more than a use. */
    private static final int USES_PER_RESET = 256;

    private static final int MIN_SHARED_SIZE = 16;

    /** The copies of immutable collections so far, by a hash of the identities of their keys. */
    private final Map<Long, Object> copies = new HashMap<>();

    /** The view, and then its collection. */
    private final List<Object> seen = new ArrayList<>();

    /** Null until its first use. */
    private ObjectOutputStream stream;

    private int uses;

    private final class NotingStream extends ObjectOutputStream {
        NotingStream() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            seen.add(object);
            return seen.size() == 1 ? object : null;
        }
    }

    /** Returns a copy if the collection shows only a proxy, as an {@code EnumSet} and the immutable ones do. */
    public Object innerOf(Object view) {
        // A stream does not show an object again that it has seen since its last reset.
        boolean isShown = shows(view, ++uses % USES_PER_RESET == 0) || shows(view, true);
        Object inner = isShown ? seen.get(1) : this;
        if (inner instanceof Collection || inner instanceof Map) {
            return inner;
        }
        if (!JavaTypes.isOfJdk(inner.getClass())) {
            throw new UnfitValueException(
                    "it holds a view of an unknown collection; store a copy, such as List.copyOf");
        }
        return inner.getClass().getEnclosingClass() == EnumSet.class ? enumSetOf(view) : shared(immutableOf(view));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Only a set of constants has that proxy.
    private static Object enumSetOf(Object view) {
        return Items.sizeOf(view) == 0 ? Collections.emptySet() : EnumSet.copyOf((Collection) view);
    }

    private static Object immutableOf(Object view) {
        if (view instanceof Map<?, ?> map) {
            return Map.copyOf(map);
        }
        Collection<?> elements = (Collection<?>) view;
        return !(view instanceof Set) && elements.spliterator().hasCharacteristics(Spliterator.ORDERED)
                ? elements.stream().toList()
                : Set.copyOf(elements);
    }

    /** Many views may have one immutable collection. Their copies must be one too, or a snapshot would repeat it. */
    private Object shared(Object copy) {
        if (Items.sizeOf(copy) < MIN_SHARED_SIZE) {
            return copy;
        }
        Items items = Items.of(copy);
        long hash = items.keys().stream().mapToLong(System::identityHashCode).sum();
        Object earlier = copies.putIfAbsent(hash, copy);
        return earlier != null && earlier.getClass() == copy.getClass() && items.areThoseOf(earlier) ? earlier : copy;
    }

    private boolean shows(Object view, boolean resets) {
        try {
            if (stream == null) {
                stream = new NotingStream();
            } else if (resets) {
                stream.reset();
            }
            seen.clear();
            stream.writeObject(view);
            return seen.size() > 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
