"""Verifies Standard Webhooks signatures."""

import hmac
import re
from base64 import b64decode, b64encode
from collections.abc import Mapping

from ._errors import UsageError

TOLERANCE_SECONDS = 300


def parse_secrets(text: str) -> list[bytes]:
    secrets = [secret.removeprefix("whsec_").rstrip("=") for secret in text.replace(",", " ").split()]
    if not all(re.fullmatch("[A-Za-z0-9+/]{32,}", secret) and len(secret) % 4 != 1 for secret in secrets):
        raise UsageError("a webhook secret must be whsec_ and the Base64 of at least 24 bytes")
    return [b64decode(secret + "=" * (-len(secret) % 4)) for secret in secrets]


def refusal(secrets: list[bytes], headers: Mapping[str, str], body: bytes, now: float) -> str | None:
    """Returns why the request is not authentic, with the fix."""
    fix = "set MALOTE_WEBHOOK_SECRETS to the same value for the application and its sidecar"
    timestamp, signatures = headers.get("webhook-timestamp", ""), headers.get("webhook-signature", "").encode().split()
    if not secrets:
        return f"no secret is configured; {fix}"
    if not signatures:
        return f"it is not signed; {fix}"
    if not re.fullmatch("[0-9]{1,15}", timestamp) or abs(now - int(timestamp)) > TOLERANCE_SECONDS:
        return f"its timestamp is not within {TOLERANCE_SECONDS} seconds of this host's time; check the clocks"
    content = f"{headers.get('webhook-id', '')}.{timestamp}.".encode() + body
    expected = (b"v1," + b64encode(hmac.digest(secret, content, "sha256")) for secret in secrets)
    if any(hmac.compare_digest(own, given) for own in expected for given in signatures):
        return None
    return f"its signature does not match; {fix}"
