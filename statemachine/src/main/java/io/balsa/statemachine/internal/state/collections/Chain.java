package io.balsa.statemachine.internal.state.collections;

import java.util.AbstractCollection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * A set in the order of insertion, whose elements are their own links. Unlike a {@code LinkedHashSet} it allocates nothing, and does not
 * pause to rehash a million elements.
 */
public final class Chain<T extends Chain.Link> extends AbstractCollection<T> {
    /** An object that can be in one chain at a time. */
    public abstract static class Link {
        private Link previous;
        private Link next;
    }

    private Link first;
    private Link last;
    private int size;

    /** Appends an element that is in no chain. */
    public void link(T added) {
        Link element = added;
        element.previous = last;
        if (last == null) {
            first = element;
        } else {
            last.next = element;
        }
        last = element;
        size++;
    }

    /** Removes an element that is in this chain. */
    public void unlink(T removed) {
        Link element = removed;
        if (element.previous == null) {
            first = element.next;
        } else {
            element.previous.next = element.next;
        }
        if (element.next == null) {
            last = element.previous;
        } else {
            element.next.previous = element.previous;
        }
        element.previous = null;
        element.next = null;
        size--;
    }

    /** Sorts the elements, and keeps the order of equal ones. */
    public void sort(Comparator<T> order) {
        for (T element : stream().sorted(order).toList()) {
            unlink(element);
            link(element);
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private Link upcoming = first;

            @Override
            public boolean hasNext() {
                return upcoming != null;
            }

            @Override
            @SuppressWarnings("unchecked") // Only elements of type T are linked.
            public T next() {
                if (upcoming == null) {
                    throw new NoSuchElementException();
                }
                Link current = upcoming;
                upcoming = current.next;
                return (T) current;
            }
        };
    }
}
