import { describe, expect, it } from 'vitest';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { awsRequestError } from '../../../../shared/platform/aws/aws-errors.ts';
import { explainAwsError, withAwsErrors } from './aws-problem.ts';
import { requireOutputs } from './outputs.ts';

/** Builds an error shaped like the AWS SDK's. */
const aws = (name: string, message = 'The message of AWS', more: object = {}) =>
  Object.assign(new Error(message), { name, ...more });

describe('AWS errors', () => {
  it.each([
    [
      'no credentials',
      aws('CredentialsProviderError', 'Could not load credentials from any providers'),
      'aws sso login',
    ],
    ['no region', aws('Error', 'Region is missing'), 'AWS_REGION'],
    ['credentials that ran out', aws('ExpiredTokenException'), 'Log in again'],
    ['unknown credentials', aws('InvalidClientTokenId'), 'Log in again'],
    [
      'a right that is missing',
      aws('AccessDeniedException', 'User: u is not authorized to perform: dynamodb:GetItem'),
      'docs/guides/deploy.md',
    ],
    [
      'a right that is missing, at S3',
      aws('AccessDenied', 'Access Denied', { $metadata: { httpStatusCode: 403 } }),
      'docs/guides/deploy.md',
    ],
    [
      'a region that the organization denies',
      aws(
        'AccessDenied',
        'User: u is not authorized to perform: cloudformation:DescribeStacks with an explicit deny in a service control policy',
      ),
      'has one region',
    ],
    ['no network', aws('Error', 'getaddrinfo ENOTFOUND sts.nowhere', { code: 'ENOTFOUND' }), 'AWS_REGION'],
  ])('explains %s with a hint', (_what, error, hint) => {
    for (const thrown of [error, awsRequestError('get item', error)]) {
      expect(explainAwsError(thrown)).toMatchObject({
        code: 'AWS_ACCESS',
        problem: { hint: expect.stringContaining(hint) },
      });
    }
  });

  it('passes other errors through', async () => {
    const own = new LockkeeperError({ code: 'STACK_UNKNOWN', message: 'There is none.' });
    const slow = awsRequestError('get item', aws('TimeoutError'));
    for (const error of [own, slow, new TypeError('a mistake')]) {
      await expect(withAwsErrors(() => Promise.reject(error))).rejects.toBe(error);
    }
  });
});

describe('CloudFormation outputs', () => {
  it('must include those that the CLI needs', () => {
    const outputs = { TableName: 't', BucketName: 'b', ControlQueueUrl: 'q', Other: 'o' };
    expect(requireOutputs('Lockkeeper', outputs)).toBe(outputs);
    expect(() => requireOutputs('Website', { BucketName: 'b' })).toThrow(
      'CloudFormation stack Website is missing the outputs TableName, ControlQueueUrl',
    );
  });
});
