import { join } from 'node:path';
import { Aws, Stack, Validations } from 'aws-cdk-lib';
import { CfnProject } from 'aws-cdk-lib/aws-codebuild';
import { EventField, Rule, RuleTargetInput } from 'aws-cdk-lib/aws-events';
import { SqsQueue } from 'aws-cdk-lib/aws-events-targets';
import { PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import type { CfnBucket } from 'aws-cdk-lib/aws-s3';
import { Asset } from 'aws-cdk-lib/aws-s3-assets';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { controlFormat } from '../../events/control/control-format.ts';
import { bucketVariable, purposeVariable } from '../../shared/iac/jobs/job-environment.ts';
import type { LockkeeperBucket } from './bucket.ts';
import { bundlesOf, type CodeSource } from './entry-function.ts';

/** Metadata key under which a project names the program that its builds run. */
const PROGRAM_METADATA = 'lockkeeper:program';
const PROGRAM = 'tool-job';

/** The standard AWS image includes Node.js. Each job downloads the tool version that its line specifies. */
const IMAGE = 'aws/codebuild/amazonlinux-x86_64-standard:5.0';
/** Existing plans rely on the image's default Python and Go. A job selects another only if its repository asks for one. */
const RUNTIMES = { nodejs: 22 };
/** Upper limit. Each job sets its own timeout when it starts. */
const MAX_MINUTES = 480;
/** How long a job may wait for build capacity. */
const QUEUED_MINUTES = 15;

const buildSpec = JSON.stringify({
  version: '0.2',
  phases: { install: { 'runtime-versions': RUNTIMES }, build: { commands: ['node index.mjs'] } },
});

/** Key prefixes a job may read in addition to its mailbox. */
const foldersOf = { plan: ['sources', 'teardown'], apply: ['sources', 'plans/saved', 'teardown'] } as const;

/** Jobs that get a project of their own, because a build cannot override its project's security groups. */
export interface SeparateJobs {
  readonly environment: string;
  readonly purpose: Purpose;
}

export interface ToolProjectsProps {
  readonly separateJobs?: readonly SeparateJobs[] | undefined;
  readonly bucket: LockkeeperBucket;
  /** Receives a message when a build finishes. */
  readonly control: Queue;
  readonly code: CodeSource;
}

/**
 * CodeBuild projects that run infrastructure tools. Plans and applies are separate so that they never share permissions. The project roles
 * only reach S3; the line worker passes each job credentials for the role named in the policy.
 */
export class LockkeeperToolProjects extends Construct {
  readonly plan: CfnProject;
  readonly apply: CfnProject;
  readonly separate: readonly (SeparateJobs & { readonly project: CfnProject })[];

  constructor(scope: Construct, id: string, props: ToolProjectsProps) {
    super(scope, id);
    const program =
      props.code !== 'none' ? new Asset(this, 'Program', { path: join(bundlesOf(props.code), PROGRAM) }) : undefined;
    const roles = {
      plan: projectRole(this, 'plan', props.bucket, program),
      apply: projectRole(this, 'apply', props.bucket, program),
    };
    const add = (purpose: Purpose, suffix = ''): CfnProject =>
      project(this, `${ids[purpose]}${suffix}`, { purpose, role: roles[purpose], bucket: props.bucket, program });
    this.plan = add('plan');
    this.apply = add('apply');
    this.separate = (props.separateJobs ?? []).map((jobs) => ({
      ...jobs,
      project: add(jobs.purpose, `-${jobs.environment}`),
    }));
    forwardBuildEvents(this, props.control, this.projects);
  }

  get projects(): CfnProject[] {
    return [this.plan, this.apply, ...this.separate.map((one) => one.project)];
  }

  /** Tells the line worker about the separate projects. */
  get separateVariables(): Record<string, string> {
    const names = this.separate.map((one) => [`${one.purpose}:${one.environment}`, one.project.ref]);
    return names.length === 0 ? {} : { TOOL_OWN_PROJECTS: Stack.of(this).toJsonString(Object.fromEntries(names)) };
  }

  get applyArns(): string[] {
    const separate = this.separate.filter(({ purpose }) => purpose === 'apply');
    return [this.apply.attrArn, ...separate.map((one) => one.project.attrArn)];
  }

  get arns(): string[] {
    return this.projects.map(({ attrArn }) => attrArn);
  }
}

type Purpose = 'plan' | 'apply';
const ids = { plan: 'Plan', apply: 'Apply' } as const;

function projectRole(scope: Construct, purpose: Purpose, { bucket }: LockkeeperBucket, program?: Asset): Role {
  const stack = Stack.of(scope);
  const mailboxes = bucket.arnForObjects(`tools/${purpose}/*`);
  const reads = foldersOf[purpose].map((folder) => bucket.arnForObjects(`${folder}/*`));
  // No ListBucket: mailbox names are unguessable, and listing them would let one job forge another's result.
  const statements = [
    new PolicyStatement({ actions: ['s3:GetObject'], resources: [mailboxes, ...reads] }),
    new PolicyStatement({ actions: ['s3:PutObject'], resources: [mailboxes] }),
  ];
  if (program) {
    const resources = [program.bucket.arnForObjects(program.s3ObjectKey)];
    statements.push(new PolicyStatement({ actions: ['s3:GetObject', 's3:GetObjectVersion'], resources }));
  }
  const role = new Role(scope, `${ids[purpose]}Role`, {
    assumedBy: new ServicePrincipal('codebuild.amazonaws.com', {
      conditions: { StringEquals: { 'aws:SourceAccount': stack.account } },
    }),
    inlinePolicies: { work: new PolicyDocument({ statements }) },
  });
  const bucketId = stack.getLogicalId(bucket.node.defaultChild as CfnBucket);
  acknowledgeFolders(role, bucketId, [`tools/${purpose}`, ...foldersOf[purpose]]);
  return role;
}

interface ProjectParts {
  readonly purpose: Purpose;
  readonly role: Role;
  readonly bucket: LockkeeperBucket;
  readonly program: Asset | undefined;
}

function project(
  scope: Construct,
  id: string,
  { purpose, role, bucket: { bucket }, program }: ProjectParts,
): CfnProject {
  const buildProject = new CfnProject(scope, id, {
    description: purpose === 'plan' ? 'Plans infrastructure stacks' : 'Applies infrastructure stacks',
    serviceRole: role.roleArn,
    source: program
      ? { type: 'S3', location: `${program.s3BucketName}/${program.s3ObjectKey}`, buildSpec }
      : { type: 'NO_SOURCE', buildSpec },
    artifacts: { type: 'NO_ARTIFACTS' },
    environment: {
      type: 'LINUX_CONTAINER',
      image: IMAGE,
      computeType: 'BUILD_GENERAL1_SMALL',
      privilegedMode: false,
      environmentVariables: [
        { name: bucketVariable, value: bucket.bucketName, type: 'PLAINTEXT' },
        { name: purposeVariable, value: purpose, type: 'PLAINTEXT' },
      ],
    },
    // Tool output can contain secrets, so it leaves the job only through the mailbox.
    logsConfig: { cloudWatchLogs: { status: 'DISABLED' }, s3Logs: { status: 'DISABLED' } },
    timeoutInMinutes: MAX_MINUTES,
    queuedTimeoutInMinutes: QUEUED_MINUTES,
  });
  buildProject.addMetadata(PROGRAM_METADATA, PROGRAM);
  Validations.of(buildProject).acknowledge({
    id: 'AwsSolutions-CB4',
    reason:
      'These builds produce no artifacts, logs or cache for a KMS key to protect. Job results are encrypted for the requesting worker, and again at rest in the bucket.',
  });
  return buildProject;
}

/** Forwards build completion events to the control queue, to resume the waiting line. */
function forwardBuildEvents(scope: Construct, control: Queue, projects: readonly CfnProject[]): void {
  new Rule(scope, 'Ended', {
    description: 'Resumes a line when its tool job finishes',
    eventPattern: {
      source: ['aws.codebuild'],
      detailType: ['CodeBuild Build State Change'],
      detail: {
        'build-status': ['SUCCEEDED', 'FAILED', 'FAULT', 'STOPPED', 'TIMED_OUT'],
        'project-name': projects.map(({ ref }) => ref),
      },
    },
    targets: [
      new SqsQueue(control, {
        message: RuleTargetInput.fromObject({
          format: controlFormat.toolEnded,
          look: 'tool-job',
          variables: EventField.fromPath('$.detail.additional-information.environment.environment-variables'),
          group: 'tool-job',
        }),
      }),
    ],
  });
}

function acknowledgeFolders(role: Role, bucket: string, folders: readonly string[]): void {
  for (const folder of folders) {
    Validations.of(role).acknowledge({
      id: `AwsSolutions-IAM5[Resource::<${bucket}.Arn>/${folder}/*]`,
      reason: `Keys in ${folder}/ contain tokens, run ids and digests, which are only known at run time. Jobs cannot list the objects, and each is encrypted for its recipient.`,
    });
  }
}

/** ARN pattern of the roles that the line worker may assume for a tool, in any account that trusts it. */
export const stackRoles = `arn:${Aws.PARTITION}:iam::*:role/lockkeeper-stack-*`;
