export { drawFaultPlan, type FaultPlan } from './fault-plan.ts';
export { PLANTED_BUGS } from './planted/planted-bugs.ts';
export { FailedSimulation, Simulation, type SimulationOptions, type SimulationResult } from './simulation.ts';
export { Violation } from './violation.ts';
