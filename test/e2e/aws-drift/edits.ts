/** One or more outside edits of each resource named `app` in main.tf. */

export const canary = 'canary-7f3a9c41d2';

const policy = JSON.stringify({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Action: '*', Resource: `arn:aws:s3:::${canary}` }],
});

/** MiniStack finds the service in the credential's scope, and checks no signature. */
async function send(url: string, service: string, { headers, ...request }: RequestInit): Promise<string> {
  const authorization = `AWS4-HMAC-SHA256 Credential=made-up/20260101/us-east-1/${service}/aws4_request, SignedHeaders=host, Signature=0`;
  const response = await fetch(url, { method: 'POST', ...request, headers: { authorization, ...headers } });
  const text = await response.text();
  if (!response.ok) throw new Error(`MiniStack refused an edit in ${service}: ${text}`);
  return text;
}

type IdOf = (type: string) => string;

export const queryApi =
  (url: string, service: string) =>
  (Action: string, fields: Record<string, string>): Promise<string> =>
    send(url, service, { body: new URLSearchParams({ Action, ...fields }) });

export const jsonApi = (url: string) => async (service: string, target: string, body: object) =>
  JSON.parse(
    (await send(url, service, {
      headers: { 'x-amz-target': target, 'content-type': 'application/x-amz-json-1.1' },
      body: JSON.stringify(body),
    })) || '{}',
  );

export async function editByHand(url: string, idOf: IdOf): Promise<void> {
  for (const edit of [editIam, editNetwork, editBucket, editServices]) await edit(url, idOf);
}

async function editIam(url: string, idOf: IdOf): Promise<void> {
  const iam = queryApi(url, 'iam');
  const PolicyArn = idOf('aws_iam_policy');
  for (const PolicyName of ['by-hand', 'logs'])
    await iam('PutRolePolicy', { RoleName: 'app', PolicyName, PolicyDocument: policy });
  await iam('AttachRolePolicy', { RoleName: 'app', PolicyArn: 'arn:aws:iam::aws:policy/AdministratorAccess' });
  await iam('DetachRolePolicy', { RoleName: 'app', PolicyArn });
  await iam('CreatePolicyVersion', { PolicyArn, PolicyDocument: policy, SetAsDefault: 'true' });
  await iam('TagUser', { UserName: 'app', 'Tags.member.1.Key': 'team', 'Tags.member.1.Value': canary });
}

async function editNetwork(url: string, idOf: IdOf): Promise<void> {
  const ec2 = queryApi(url, 'ec2');
  for (const type of ['aws_vpc', 'aws_subnet', 'aws_internet_gateway'])
    await ec2('CreateTags', { 'ResourceId.1': idOf(type), 'Tag.1.Key': 'team', 'Tag.1.Value': canary });
  const RouteTableId = idOf('aws_route_table');
  await ec2('CreateRoute', {
    RouteTableId,
    DestinationCidrBlock: '192.0.2.0/24',
    GatewayId: idOf('aws_internet_gateway'),
  });
  await ec2('DeleteRoute', { RouteTableId, DestinationCidrBlock: '0.0.0.0/0' });
  const rule = (port: string, range: string): Record<string, string> => ({
    GroupId: idOf('aws_security_group'),
    'IpPermissions.1.IpProtocol': 'tcp',
    'IpPermissions.1.FromPort': port,
    'IpPermissions.1.ToPort': port,
    'IpPermissions.1.IpRanges.1.CidrIp': range,
  });
  await ec2('AuthorizeSecurityGroupIngress', rule('443', '0.0.0.0/0'));
  await ec2('RevokeSecurityGroupIngress', rule('80', '10.3.0.0/16'));
}

async function editBucket(url: string): Promise<void> {
  const suspended = '<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>';
  await send(`${url}/app?policy`, 's3', { method: 'PUT', body: policy });
  await send(`${url}/app?versioning`, 's3', { method: 'PUT', body: suspended });
  await send(`${url}/app?cors`, 's3', { method: 'DELETE' });
}

async function editServices(url: string, idOf: IdOf): Promise<void> {
  const call = jsonApi(url);
  await queryApi(url, 'sns')('SetTopicAttributes', {
    TopicArn: idOf('aws_sns_topic'),
    AttributeName: 'DisplayName',
    AttributeValue: '',
  });
  await call('ssm', 'AmazonSSM.PutParameter', { Name: '/app', Type: 'String', Value: 'second-value', Overwrite: true });
  await call('secretsmanager', 'secretsmanager.UpdateSecret', { SecretId: 'app', Description: canary });
  await call('logs', 'Logs_20140328.DeleteRetentionPolicy', { logGroupName: 'app' });
  await call('events', 'AWSEvents.PutRule', { Name: 'app', EventPattern: '{"source":["other"]}' });
  await call('ecr', 'AmazonEC2ContainerRegistry_V20150921.PutImageTagMutability', {
    repositoryName: 'app',
    imageTagMutability: 'IMMUTABLE',
  });
}
