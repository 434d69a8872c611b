/** The rules for service instances and their health checks, which sessions and service discovery share. */
package io.balsa.statemachine.internal.services;
