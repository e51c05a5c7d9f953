"""Runs moto's server with what the check needs and moto lacks."""

import io
import json

from botocore.parsers import RpcV2CBORParser
from botocore.serialize import RpcV2CBORSerializer
from botocore.session import Session
from moto.autoscaling.responses import AutoScalingResponse
from moto.core.responses import ActionResult
from moto.events.utils import EventTemplateParser
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug import Client, Request, Response, run_simple

moto = DomainDispatcherApplication(create_backend_app)
cloudwatch = Session().get_service_model("cloudwatch")


def record_refresh(self):
    """Writes the request into the file "refreshes", and replaces no instance."""
    with open("refreshes", "a") as file:
        print(json.dumps(self._get_params()), file=file)
    return ActionResult({"InstanceRefreshId": "recorded"})


def translate_cbor(request):
    """The provider calls CloudWatch with CBOR, and moto understands JSON."""
    _, _, service, _, operation = request.path.split("/")
    parameters = RpcV2CBORParser().parse_data_item(io.BufferedReader(io.BytesIO(request.data)))
    headers = {"Authorization": request.headers["Authorization"], "X-Amz-Target": f"{service}.{operation}"}
    answer = Client(moto).post(data=json.dumps(parameters), headers=headers, content_type="application/x-amz-json-1.0")
    if answer.status_code != 200:
        return answer
    body = bytearray()
    if shape := cloudwatch.operation_model(operation).output_shape:
        RpcV2CBORSerializer()._serialize_data_item(body, json.loads(answer.data), shape)
    return Response(bytes(body), headers={"Smithy-Protocol": "rpc-v2-cbor"}, content_type="application/cbor")


def serve(environ, start_response):
    handler = translate_cbor(Request(environ)) if "HTTP_SMITHY_PROTOCOL" in environ else moto
    return handler(environ, start_response)


AutoScalingResponse.start_instance_refresh = record_refresh
# The module transforms no events, and conda's moto lacks the library for that.
EventTemplateParser.parse = lambda event, **_: dict(event)
run_simple("127.0.0.1", 5000, serve, threaded=True)
