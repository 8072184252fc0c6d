import { z } from 'zod';
import { isPluginsVariable } from '../../input/plugins-variable.ts';
import { machineSizes } from '../../ports/tool-runner.ts';
import { isCredentialName } from '../../redact/credentials.ts';
import { azure, google } from './clouds.ts';
import { durationHint, durationMs, durationPattern, patternString, variable } from './fields.ts';
import { kubernetes } from './kubernetes.ts';

/** Time limit for one run of an infrastructure tool. */
export const defaultTimeLimit = '1h';
const maxTimeLimit = '7h';

export const secretAddress = patternString(
  /^(?:env:\/\/[A-Za-z_][A-Za-z0-9_]*|(?!env:)[a-z][a-z0-9+.-]{0,19}:\/\/[^\s\p{Cc}](?:[^\p{Cc}]*[^\s\p{Cc}])?)$/u,
  'expected a secret address, as in `env://STATE_PASSWORD`',
  'env://STATE_PASSWORD',
);

export const role = patternString(
  /^arn:aws[a-z-]*:iam::\d{12}:role\/[\w+=,.@/-]{1,512}$/,
  'expected the ARN of an IAM role, as in `arn:aws:iam::111122223333:role/lockkeeper-stack-plan`',
  'arn:aws:iam::111122223333:role/lockkeeper-stack-plan',
);

export const timeLimit = patternString(durationPattern, `${durationHint} \`1h\``, defaultTimeLimit).refine(
  (text) => durationMs(text) <= durationMs(maxTimeLimit),
  `the time limit must be \`${maxTimeLimit}\` or less`,
);

const image = patternString(
  /^[a-z0-9][\w./:@-]{0,511}$/,
  'expected a container image, as in `public.ecr.aws/docker/library/node:26`',
  'public.ecr.aws/docker/library/node:26',
);

/** Where an installation runs a job. */
export const machine = {
  image: image
    .optional()
    .describe(
      'CodeBuild image for Linux x64, with Node.js 22 or newer, `sh` and `tar`. Local runs ignore it. Default: AWS’s standard Amazon Linux image.',
    ),
  size: z
    .enum(machineSizes)
    .optional()
    .describe('CodeBuild compute type: `small`, `medium` or `large`. Local runs ignore it. Default: `small`.'),
};

/** The tool job sets these variables itself. */
const reservedVariables: ReadonlySet<string> = new Set(['PATH', 'HOME', 'TMPDIR']);
const toolVariable = variable
  .refine((name) => !reservedVariables.has(name), 'this variable is reserved for the tool job: remove it')
  .refine((name) => !isPluginsVariable(name), 'a policy cannot name plugins: remove this variable');

export const stacks = z
  .strictObject({
    plan_role: role
      .optional()
      .describe(
        'IAM role assumed for plans, for up to one hour. Grant only read access and state locking. Default: no AWS access.',
      ),
    apply_role: role.optional().describe('IAM role assumed for applies, for up to one hour. Default: no AWS access.'),
    env: z
      .record(toolVariable, z.string())
      .optional()
      .describe(
        'Plaintext environment variables for the tool. It receives only these, `secrets` and the role’s credentials.',
      )
      .superRefine((env = {}, context) => {
        for (const name of Object.keys(env).filter(isCredentialName))
          context.addIssue({
            code: 'custom',
            path: [name],
            message: 'this variable looks like a secret: put its address under `secrets` instead',
          });
      }),
    secrets: z
      .record(toolVariable, secretAddress)
      .optional()
      .describe(
        'Maps the tool’s environment variables to secret addresses, such as `env://NAME`. Values are read when the run is prepared.',
      ),
    ...machine,
    share_builds: z
      .boolean()
      .optional()
      .describe(
        'Run several stacks of a run in one CodeBuild build, where they share its memory and can read each other’s inputs. Default: `true`.',
      ),
    google: google
      .optional()
      .describe('Signs the tool in to Google Cloud as its role, without a key. Needs both roles.'),
    azure: azure.optional().describe('Signs the tool in to Azure as its role, without a key. Needs both roles.'),
    kubernetes: kubernetes.optional().describe('Limits where Helm releases and Kubernetes manifests may write.'),
    time_limit: timeLimit
      .optional()
      .describe(
        `Time limit for one tool run, up to \`${maxTimeLimit}\`. With a role, the tool is interrupted after at most 50 minutes so that it can save its state before the credentials expire. Default: \`${defaultTimeLimit}\`.`,
      ),
  })
  .meta({ id: 'stacks' });
