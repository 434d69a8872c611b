/**
 * What each part of the starter needs while the application starts. Begin with {@code StartFailure}, which Spring Boot
 * shows with its remedy. {@code Launch} tells a build or a test from the running application.
 */
package io.balsa.spring.internal.startup;
