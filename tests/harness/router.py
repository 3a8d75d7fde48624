"""Carries IPv4 packets between TUN devices, with delay, jitter, loss and a rate limit.

Not every kernel has netem, and Node cannot make the ioctl that opens such a device.
The arguments are the machines' numbers. Machine N gets the device portN, and N ends its address.
Each line of input lists all paths, as machines.ts writes them. Packets without a path are dropped.
"""

import fcntl
import heapq
import itertools
import json
import os
import random
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
PACKET_BYTES_MAX = 2048
READS_AT_ONCE = 256
LAST_BYTE_OF_DESTINATION = 19
# A rate-limited path drops what would have to queue for longer.
QUEUE_SECONDS_MAX = 0.1
# In a stream of packets, a pause lets the next turn handle many of them.
STREAM_PACKETS = 64
STREAM_PAUSE_SECONDS = 0.001


class Path:
    """One direction between two machines."""

    def __init__(self):
        self.settings = None
        self.free_at = 0
        self.last_arrival = 0

    def schedule(self, size, now):
        """Returns when a packet arrives, or None if it is lost. No packet overtakes another."""
        settings = self.settings
        if settings is None or random.random() < settings.get("loss", 0):
            return None
        if "bytesPerSecond" in settings:
            if self.free_at - now > QUEUE_SECONDS_MAX:
                return None
            now = self.free_at = max(now, self.free_at) + size / settings["bytesPerSecond"]
        jitter = settings.get("jitter", 0) * (2 * random.random() - 1)
        delay = settings["roundTripMs"] / 2000 * (1 + jitter)
        self.last_arrival = max(self.last_arrival, now + delay)
        return self.last_arrival


def open_device(number):
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"port%d" % number, IFF_TUN | IFF_NO_PI))
    return device


devices = {number: open_device(number) for number in map(int, sys.argv[1:])}
numbers = {device: number for number, device in devices.items()}
paths = {pair: Path() for pair in itertools.permutations(devices, 2)}
in_flight = []
order = itertools.count()
unread = b""


def configure():
    global unread
    received = os.read(0, 65536)
    if not received:
        sys.exit()
    *lines, unread = (unread + received).split(b"\n")
    for line in lines:
        listed = {(path["from"], path["to"]): path for path in json.loads(line)}
        for pair, path in paths.items():
            path.settings = listed.get(pair)
        print("{}", flush=True)


def receive(device):
    for _ in range(READS_AT_ONCE):
        try:
            packet = os.read(device, PACKET_BYTES_MAX)
        except BlockingIOError:
            return
        to = packet[LAST_BYTE_OF_DESTINATION]
        path = paths.get((numbers[device], to))
        if path is None or packet[0] >> 4 != 4:
            continue
        arrival = path.schedule(len(packet), time.monotonic())
        if arrival is not None:
            heapq.heappush(in_flight, (arrival, next(order), devices[to], packet))


def deliver():
    now = time.monotonic()
    while in_flight and in_flight[0][0] <= now:
        _, _, device, packet = heapq.heappop(in_flight)
        os.write(device, packet)


while True:
    if len(in_flight) > STREAM_PACKETS:
        time.sleep(STREAM_PAUSE_SECONDS)
    wait = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
    for ready in select.select([0, *numbers], [], [], wait)[0]:
        if ready == 0:
            configure()
        else:
            receive(ready)
    deliver()
