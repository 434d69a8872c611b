package io.balsa.spring.internal.config;

import java.util.Set;

/** A bean that depends on properties. */
interface BoundBean {
    /**
     * Binds the properties that the current thread sees, without changing the bean.
     *
     * @throws RuntimeException if they don't bind
     */
    void check();

    /**
     * Prepares the bean for Spring Cloud's refresh.
     *
     * @param changed the names of the properties that have changed
     * @param deleted those of them that no longer exist
     * @return false if the change concerns the bean, and a refresh won't apply it
     */
    boolean prepareRefresh(Set<String> changed, Set<String> deleted);
}
