import { join } from 'node:path';
import { Duration, RemovalPolicy } from 'aws-cdk-lib';
import { PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import {
  Architecture,
  type CfnFunction,
  Code,
  Function as LambdaFunction,
  RecursiveLoop,
  Runtime,
  RuntimeFamily,
} from 'aws-cdk-lib/aws-lambda';
import { LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';

/**
 * `bundle` deploys `dist/functions/<entry>`. `none` uses a placeholder, for tests and for the local emulator, which loads the entry point
 * named in the function's metadata. `directory` replaces `dist/functions`.
 */
export type CodeSource = 'bundle' | 'none' | { readonly directory: string };

/** Metadata key under which a function names its entry point, `functions/<entry>/handler.ts`. */
export const ENTRY_METADATA = 'lockkeeper:entry';

export interface EntryFunctionProps {
  /** Folder below `functions/`. */
  readonly entry: string;
  readonly description: string;
  readonly timeoutSeconds: number;
  readonly memoryMiB: number;
  readonly environment: Readonly<Record<string, string>>;
  /** IAM permissions, in addition to writing the function's own log. */
  readonly permissions: readonly PolicyStatement[];
  readonly code: CodeSource;
  /** Set if the function queues messages for itself. Lambda otherwise stops such a chain after about 16 invocations. */
  readonly recursive?: true;
}

/** Output directory of the function bundles. */
const bundles = join(import.meta.dirname, '../../dist/functions');

export const bundlesOf = (code: Exclude<CodeSource, 'none'>): string => (code === 'bundle' ? bundles : code.directory);

/** A Lambda function with its own least-privilege role and log group. */
export class EntryFunction extends Construct {
  readonly function: LambdaFunction;
  readonly role: Role;
  readonly logGroup: LogGroup;

  constructor(scope: Construct, id: string, props: EntryFunctionProps) {
    super(scope, id);
    this.logGroup = new LogGroup(this, 'Log', {
      retention: RetentionDays.THREE_MONTHS,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    const log = new PolicyStatement({
      actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
      resources: [this.logGroup.logGroupArn],
    });
    // The policy is inline because creating an event source mapping fails if the role cannot read the queue yet.
    this.role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('lambda.amazonaws.com'),
      inlinePolicies: { work: new PolicyDocument({ statements: [log, ...props.permissions] }) },
    });
    this.function = new LambdaFunction(this, 'Function', {
      description: props.description,
      // By name, because a user's aws-cdk-lib may be too old to have the constant.
      runtime: new Runtime('nodejs26.x', RuntimeFamily.NODEJS, { supportsInlineCode: true }),
      architecture: Architecture.ARM_64,
      handler: 'index.handler',
      code:
        props.code !== 'none'
          ? Code.fromAsset(join(bundlesOf(props.code), props.entry))
          : Code.fromInline('exports.handler = async () => {};'),
      timeout: Duration.seconds(props.timeoutSeconds),
      memorySize: props.memoryMiB,
      role: this.role.withoutPolicyUpdates(),
      logGroup: this.logGroup,
      ...(props.recursive ? { recursiveLoop: RecursiveLoop.ALLOW } : {}),
      environment: { NODE_OPTIONS: '--enable-source-maps', ...props.environment },
    });
    (this.function.node.defaultChild as CfnFunction).addMetadata(ENTRY_METADATA, props.entry);
  }
}
