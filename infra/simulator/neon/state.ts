/** Simulated Neon state. Times are in epoch ms. */
export interface NeonState {
  readonly projects: NeonProject[];
  readonly settings: NeonSettings;
}

export interface NeonSettings {
  /** Caps the requested page size. */
  pageSize: number;
  /** Duration of operations, during which writes return 423. */
  operationMs: number;
  /** Whether an unknown project returns 404 or is created on demand. */
  unknownProjects: 'refuse' | 'make';
}

export interface NeonProject {
  readonly id: string;
  readonly name: string;
  readonly region: string;
  readonly createdAt: number;
  readonly branches: NeonBranch[];
  readonly operations: NeonOperation[];
}

export interface NeonBranch {
  readonly id: string;
  name: string;
  readonly parentId: string | undefined;
  readonly isDefault: boolean;
  protected: boolean;
  readonly createdAt: number;
  updatedAt: number;
  readonly readyAt: number;
  readonly annotation: Record<string, string>;
  readonly endpoints: NeonEndpoint[];
  readonly roles: NeonRole[];
  readonly databases: NeonDatabase[];
}

export interface NeonEndpoint {
  readonly id: string;
  readonly type: 'read_write' | 'read_only';
  readonly createdAt: number;
}

export interface NeonRole {
  readonly name: string;
  password: string;
  readonly createdAt: number;
}

export interface NeonDatabase {
  readonly id: number;
  readonly name: string;
  readonly owner: string;
  readonly createdAt: number;
}

export interface NeonOperation {
  readonly id: string;
  readonly branchId: string;
  readonly endpointId: string | undefined;
  readonly action: 'create_branch' | 'start_compute' | 'suspend_compute' | 'delete_timeline' | 'apply_config';
  readonly createdAt: number;
  readonly doneAt: number;
  /** Started through the API and not polled yet: it counts as running even if it takes no time. */
  unpolled?: boolean;
}
