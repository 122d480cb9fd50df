"""A mail server on this machine, which keeps what it takes and answers as a test wants."""

import socketserver
import ssl
import threading
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from email import message_from_bytes
from email.policy import default
from ipaddress import ip_address

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

HANG_UP = ""


class MailServer(socketserver.ThreadingTCPServer):
    """`answers` replace the usual ones by the first word of a command; TEXT is the letter's end.

    An answer may be a function of the command, which returns None for the usual one. After 421 the
    server hangs up.
    """

    daemon_threads = True

    def __init__(self, context=None):
        super().__init__(("127.0.0.1", 0), _Conversation)
        self.context, self.answers, self.taken, self.said = context, {}, [], []

    @property
    def port(self):
        return self.server_address[1]

    def answer(self, word, command=""):
        given = self.answers.get(word)
        return given(command) if callable(given) else given

    @property
    def letters(self):
        """What was taken: recipient and letter."""
        return [(to, message_from_bytes(text, policy=default)) for to, text in self.taken]


class _Conversation(socketserver.StreamRequestHandler):
    def handle(self):  # noqa: C901 — one case for each command
        self.say("220 thu.example")
        to = ""
        while line := self.rfile.readline():
            command = line.decode().strip()
            word = command.split(" ")[0].upper()
            self.server.said.append(command)
            answer = self.server.answer(word, command)
            if answer is not None:
                self.say(answer)
                if answer.startswith("421"):
                    return
                continue
            match word:
                case "EHLO":
                    more = ["STARTTLS"] if self.server.context else ["AUTH PLAIN"]
                    self.say("250-thu.example", *(f"250-{each}" for each in more), "250 8BITMIME")
                case "STARTTLS":
                    self.say("220 ok")
                    self.request = self.server.context.wrap_socket(self.request, server_side=True)
                    self.setup()
                    self.server.context = None
                case "RCPT":
                    to = command.partition("<")[2].rstrip(">")
                    self.say("250 ok")
                case "AUTH":
                    self.say("235 ok")
                case "DATA":
                    self.say("354 go on")
                    if not self.take(to):
                        return
                case "QUIT":
                    self.say("221 bye")
                    return
                case _:
                    self.say("250 ok")

    def finish(self):
        super().finish()
        self.request.close()

    def take(self, to):
        """Take a letter's text; False: hang up in place of an answer."""
        text = b"".join(iter(self.rfile.readline, b".\r\n"))
        answer = self.server.answer("TEXT")
        answer = "250 taken" if answer is None else answer
        if answer == HANG_UP or answer.startswith("250"):
            self.server.taken.append((to, text.replace(b"\r\n..", b"\r\n.")))
        if answer != HANG_UP:
            self.say(answer)
        return answer != HANG_UP

    def say(self, *lines):
        self.wfile.write("".join(f"{line}\r\n" for line in lines).encode())


@contextmanager
def mail_server(context: ssl.SSLContext | None = None):
    with MailServer(context) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()


def certified(directory):
    """What protects a server at 127.0.0.1, and the file with the root certificate to trust."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([])
    now = datetime.now(UTC)
    certificate = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(
            x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]), critical=True
        )
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .sign(key, hashes.SHA256())
    )
    root, both = directory / "root.pem", directory / "server.pem"
    root.write_bytes(certificate.public_bytes(Encoding.PEM))
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    both.write_bytes(private + root.read_bytes())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(both)
    return context, root
