/**
 * What holds for the tests of all modules, without a line in them. {@link io.balsa.testrules.TestReport} prints one line for each class, and
 * {@link io.balsa.testrules.SkippedSetUp} lets a test without its set-up end as skipped.
 */
package io.balsa.testrules;
