/** The rules for service instances and their health checks, which sessions and service discovery share. Not API. */
package io.balsa.statemachine.internal.services;
