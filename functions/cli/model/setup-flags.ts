/** The flags of `setup` and `secrets`. command-specs/ describes each. */
export interface SetupFlags {
  readonly repositories?: string;
  readonly secretsPrefix?: string;
  readonly controlConcurrency?: number;
  readonly lineConcurrency?: number;
  /** In MB. */
  readonly maxFunctionMemory?: number;
  readonly githubUrl?: string;
  readonly githubOwner?: string;
  readonly githubAppName?: string;
  readonly githubAppId?: number;
  readonly callbackPort?: number;
  readonly browser?: boolean;
  readonly console?: boolean;
  readonly slack?: boolean;
  /** `name=VARIABLE` pairs. */
  readonly secretFrom?: readonly string[];
  readonly skipSecrets?: boolean;
  readonly replaceGithubApp?: boolean;
  readonly replaceClientSecret?: boolean;
  readonly replaceSlack?: boolean;
  readonly revertDrift?: boolean;
  readonly remove?: boolean;
  readonly deleteData?: boolean;
  /** The argument of `secrets set`. */
  readonly secretName?: string;
  /** A switch for `secrets set`, and addresses for `plan` and `apply`. */
  readonly replace?: boolean | readonly string[];
}
