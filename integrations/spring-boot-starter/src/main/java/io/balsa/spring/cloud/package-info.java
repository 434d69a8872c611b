/** The part of the starter for Spring Cloud. */
package io.balsa.spring.cloud;
