export { PLANTED_BUGS } from './planted/planted-bugs.ts';
export { FailedSimulation, Simulation, type SimulationOptions, type SimulationResult } from './simulation.ts';
