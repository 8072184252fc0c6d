import { inject, test } from 'vitest';
import { dynamoFailuresContract } from '../contract/dynamo-failures-contract.ts';
import { sayUnkept } from '../contract/guarantees.ts';
import { machineUnkeptBy } from '../contract/known-differences.ts';
import { machineAt } from '../contract/machine-at.ts';
import { queuesAt } from '../contract/queues-at.ts';
import { queuesContract } from '../contract/queues-contract.ts';
import { bucketAt, s3Contract } from '../contract/s3-contract.ts';
import { stateMachineContract } from '../contract/state-machine-contract.ts';
import { tableAt } from '../contract/table-at.ts';
import { tableContract } from '../contract/table-contract.ts';
import { findEndpoint } from '../ministack/endpoint.ts';

const { aws } = inject('accounts');

if (aws) {
  const { AWS_ENDPOINT_URL: url, AWS_REGION: region } = aws.environment;
  const name = url ? ((await findEndpoint(aws.environment))?.version ?? url) : `AWS ${region}`;
  const unkept = machineUnkeptBy(name);
  sayUnkept(name, 'state machine', unkept);
  tableContract(name, () => tableAt(aws));
  dynamoFailuresContract(name, () => tableAt(aws));
  s3Contract(name, () => bucketAt(aws));
  queuesContract(name, () => queuesAt(aws));
  if (aws.roleArn) stateMachineContract(name, () => machineAt(aws), unkept);
} else test('the store contracts', ({ skip }) => skip('no AWS account is configured'));
