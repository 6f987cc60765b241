/**
 * How a member and its jobs tell the elections of jobs from others.
 *
 * @module
 */

/** The prefix of the name of a job's election, which sets it apart from the application's own elections. */
export const JOB_PREFIX = "job:";

/** Whether this is the election of a job. The default election has no name. */
export function isJobElection(election: string | undefined): boolean {
  return election?.startsWith(JOB_PREFIX) ?? false;
}
