/**
 * The environment variable that selects scenarios on real kubelets: `short`, `all` or part of a scenario's name.
 *
 * @module
 */

export const CLUSTER_SCENES = "DEMOCRACY_CLUSTER_SCENES";
