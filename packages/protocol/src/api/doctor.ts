/** The answer of GET /v1/agent/lictor/doctor: what is wrong with one datacenter. */
export interface DoctorReport {
  readonly Datacenter: string;
  /** The agent that has gathered the facts. */
  readonly Node: string;
  readonly Checks: readonly DoctorCheck[];
}

export interface DoctorCheck {
  /** A stable name, such as `quorum`. Later versions add checks. */
  readonly ID: string;
  /** `findings` when there are any, else `incomplete` when a part could not be checked, else `passed`. */
  readonly Status: 'passed' | 'findings' | 'incomplete';
  /** What a check that has passed has seen. Empty for the others. */
  readonly Summary: string;
  /** The most severe ones come first. */
  readonly Findings: readonly DoctorFinding[];
  /** The number of further findings, which the limit of the list has left out. */
  readonly Omitted: number;
  /** Why parts could not be checked, such as a permission that the token lacks. */
  readonly Unchecked: readonly string[];
}

export interface DoctorFinding {
  /** `critical` breaks the cluster or its traffic now, `warning` needs attention, and `info` may be intended. */
  readonly Severity: 'critical' | 'warning' | 'info';
  /** The node, service, config entry or rule for production concerned, or `cluster`. */
  readonly Subject: string;
  readonly Problem: string;
  readonly Remedy: string;
}
