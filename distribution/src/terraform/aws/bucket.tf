resource "aws_s3_bucket" "this" {
  bucket = var.bucket
  # S3 refuses to delete a bucket with backups, so they outlive "destroy", and the next "apply" restores them.
  force_destroy = false
}

resource "aws_s3_bucket_versioning" "this" {
  bucket = aws_s3_bucket.this.bucket
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "this" {
  bucket = aws_s3_bucket_versioning.this.bucket
  rule {
    id     = "old-versions"
    status = "Enabled"
    filter {}
    # Only the age counts. With a limit on their number, an intruder could push the good versions out by writing new ones.
    noncurrent_version_expiration {
      noncurrent_days = var.keep_versions_days
    }
    expiration {
      expired_object_delete_marker = true
    }
    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }
  }
  # These objects are overwritten every few seconds.
  dynamic "rule" {
    for_each = { heartbeats = "standby/heartbeat", recorders = "history/recorder-" }
    content {
      id     = rule.key
      status = "Enabled"
      filter {
        prefix = "${var.folder}/etcd.snapshot.${rule.value}"
      }
      noncurrent_version_expiration {
        noncurrent_days = 1
      }
    }
  }
}

resource "aws_s3_bucket_public_access_block" "this" {
  bucket                  = aws_s3_bucket.this.bucket
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

locals {
  package_sha256 = filesha256(var.package)
}

resource "aws_s3_object" "package" {
  bucket = aws_s3_bucket_versioning.this.bucket
  key    = "packages/${local.package_sha256}.deb"
  source = var.package
  lifecycle {
    # The former package stays until the group launches instances with the new one.
    create_before_destroy = true
  }
}

# The provider deletes all versions of an object that it replaces. This one is overwritten, so previous packages stay for a rollback.
resource "aws_s3_object" "package_history" {
  bucket      = aws_s3_bucket_versioning.this.bucket
  key         = "packages/e2d_${local.architecture}.deb"
  source      = var.package
  source_hash = local.package_sha256
}
