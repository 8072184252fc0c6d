import { describe, expect, it } from 'vitest';
import { idOf, propertiesOf } from '../test/support/template/reading.ts';
import { awsTiming } from './constructs/timing.ts';
import { synthesizeTemplate } from './template.ts';

const template = synthesizeTemplate({ timing: awsTiming });

/** A failed first deployment is not retained: it has no data, and its names would block the next attempt. */
const kept = { DeletionPolicy: 'RetainExceptOnCreate', UpdateReplacePolicy: 'Retain' };

describe('retained resources', () => {
  it('the table has point-in-time recovery and two sparse indexes', () => {
    const id = idOf(template, 'AWS::DynamoDB::Table', 'StateTable');
    // The table has no fixed name, and deletion protection would make a rollback get stuck.
    expect(template.Resources[id]).toMatchObject({
      DeletionPolicy: 'Retain',
      UpdateReplacePolicy: 'Retain',
      Properties: { DeletionProtectionEnabled: true },
    });
    expect(propertiesOf(template, id)['TableName']).toBeUndefined();
    expect(propertiesOf(template, id)).toMatchObject({
      BillingMode: 'PAY_PER_REQUEST',
      PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
      TimeToLiveSpecification: { AttributeName: 'ttl', Enabled: true },
      GlobalSecondaryIndexes: [
        { IndexName: 'due', KeySchema: [{ AttributeName: 'status' }, { AttributeName: 'since' }] },
        { IndexName: 'repo', KeySchema: [{ AttributeName: 'repo' }, { AttributeName: 'order' }] },
      ],
    });
  });

  it('the bucket is versioned, private and TLS-only', () => {
    const id = idOf(template, 'AWS::S3::Bucket', 'ObjectsBucket');
    expect(template.Resources[id]).toMatchObject(kept);
    expect(propertiesOf(template, id)).toMatchObject({
      VersioningConfiguration: { Status: 'Enabled' },
      PublicAccessBlockConfiguration: {
        BlockPublicAcls: true,
        BlockPublicPolicy: true,
        IgnorePublicAcls: true,
        RestrictPublicBuckets: true,
      },
    });
    const policy = JSON.stringify(
      propertiesOf(template, idOf(template, 'AWS::S3::BucketPolicy', 'ObjectsBucketPolicy')),
    );
    expect(policy).toContain('"Condition":{"Bool":{"aws:SecureTransport":"false"}},"Effect":"Deny"');
  });

  it('gives every lifecycle rule an expiry in days: CloudFormation can reject a rule that only removes delete markers', () => {
    const { Rules } = propertiesOf(template, idOf(template, 'AWS::S3::Bucket', 'ObjectsBucket'))[
      'LifecycleConfiguration'
    ] as { Rules: object[] };
    expect(Rules.filter((rule) => !('ExpirationInDays' in rule) || 'ExpiredObjectDeleteMarker' in rule)).toEqual([]);
  });

  it('expires run logs, plans, drift and what tool jobs leave, and never a receipt', () => {
    const text = JSON.stringify(
      propertiesOf(template, idOf(template, 'AWS::S3::Bucket', 'ObjectsBucket'))['LifecycleConfiguration'],
    );
    expect(new Set([...text.matchAll(/"Prefix":"([^"]*)"/g)].map(([, prefix]) => prefix))).toEqual(
      new Set([
        'runs/',
        'plans/',
        'drift/',
        'tools/',
        'sources/',
        'plans/saved/',
        'words/',
        'unsaved-state/',
        'teardown/',
      ]),
    );
    expect(
      [...text.matchAll(/"ExpirationInDays":(\d+),"Id":"([\w/-]+)-expire/g)].map(([, days, folder]) => [folder, days]),
    ).toEqual([
      ['runs', '90'],
      ['plans', '180'],
      ['drift', '180'],
      ['tools', '2'],
      ['sources', '2'],
      ['plans/saved', '30'],
      ['words', '90'],
      ['unsaved-state', '90'],
      ['teardown', '365'],
    ]);
    expect(text.match(/"Prefix"/g)).toHaveLength(text.match(/"Status"/g)?.length ?? 0);
  });

  it('both keys are 32 random bytes in hex with a key id', () => {
    for (const name of ['SecretsFingerprintKey', 'SecretsSealingKey']) {
      const id = idOf(template, 'AWS::SecretsManager::Secret', name);
      expect(template.Resources[id]).toMatchObject(kept);
      expect(propertiesOf(template, id)['GenerateSecretString']).toMatchObject({
        PasswordLength: 64,
        ExcludeUppercase: true,
        ExcludePunctuation: true,
        ExcludeCharacters: 'ghijklmnopqrstuvwxyz',
        SecretStringTemplate: '{"id":"1"}',
        GenerateStringKey: 'key',
      });
    }
  });
});
