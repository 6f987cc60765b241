/**
 * How a member and its jobs tell the elections of jobs from others.
 *
 * @module
 */

/** The prefix of the name of a job's election, which sets it apart from the application's own elections. */
export const JOB_PREFIX = "job:";
