variable "days" { default = 7 }
variable "unset" { default = null }

resource "aws_cloudwatch_log_group" "scaled" {
  count             = 1
  name              = "scaled"
  retention_in_days = var.days
  lifecycle { ignore_changes = all }
}
resource "aws_cloudwatch_log_group" "unset" {
  name              = "unset"
  retention_in_days = var.unset
  lifecycle { ignore_changes = [retention_in_days] }
}
resource "aws_cloudwatch_log_group" "keyed" {
  name = "keyed"
  tags = { owner = "web", team = "web" }
  lifecycle { ignore_changes = [tags["owner"]] }
}
resource "aws_cloudwatch_log_group" "billed" {
  for_each = { first = null, other = { team = "web" } }
  name     = each.key
  tags     = each.value
}
resource "aws_ssm_parameter" "rotated" {
  name  = "/rotated"
  type  = "SecureString"
  value = "first-value"
  lifecycle { ignore_changes = [value] }
}
