/** Two versions of a Terraform root, between which lie 41 changes of every kind. */
import { providerBlock } from '../aws-drift/repository.ts';

const services = [
  ...['cart', 'catalog', 'checkout', 'email', 'images', 'invoices', 'orders', 'payments', 'search', 'sessions'],
  ...['shipping', 'users'],
];

export const queueSecret = 'CANARY-in-a-sensitive-variable';

export function servicesStack(version: 'before' | 'after'): string {
  const pick = <T>(before: T, after: T): T => (version === 'before' ? before : after);
  const logs = (name: string): string => `
resource "aws_cloudwatch_log_group" "${name}" {
  for_each          = local.services
  name              = "/${name}/\${each.key}"
  retention_in_days = ${pick(7, 30)}
}`;
  const removed = `
resource "aws_s3_bucket" "invoices" { bucket = "acme-invoices" }
resource "aws_iam_user" "ci" { name = "ci" }`;
  const added = `
resource "aws_iam_user" "deploy" { name = "ci" }
moved {
  from = aws_iam_user.ci
  to   = aws_iam_user.deploy
}
resource "aws_ssm_parameter" "endpoint" {
  for_each       = local.services
  name           = "/endpoints/\${each.key}"
  type           = "String"
  insecure_value = "https://\${each.key}.internal.acme.example"
}`;
  return `${providerBlock}
locals { services = toset(${JSON.stringify(services)}) }
variable "secret" {
  default   = "${queueSecret}-${version}"
  sensitive = true
}
${logs('service')}
${logs('worker')}
resource "aws_ecr_repository" "api" { name = "${pick('api', 'acme/api')}" }
resource "aws_sqs_queue" "orders" {
  name                       = "orders"
  visibility_timeout_seconds = ${pick(30, 120)}
  tags                       = { token = var.secret }
}
resource "aws_iam_policy" "api" {
  name = "api"
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = ${pick('["s3:GetObject"]', '["s3:*"]')}, Resource = "*" }]
  })
}
${pick(removed, added)}
`;
}
