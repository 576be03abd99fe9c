"""The learning task: softmax regression on synthetic data. This module uses neither the network nor Rollcall."""

from typing import NamedTuple

import numpy as np

CLASSES = 10
FEATURES = 20
LEARNING_RATE = 0.3
WEIGHT_DECAY = 0.003
STEPS_PER_ROUND = 3


class Data(NamedTuple):
    features: np.ndarray
    labels: np.ndarray


def _sample(counts, seed):
    """Draws counts[c] points around the center of each class c. The seeds make the data the same on every node."""
    centers = np.random.default_rng(0).normal(scale=0.8, size=(CLASSES, FEATURES))
    labels = np.repeat(np.arange(CLASSES), counts)
    return Data(centers[labels] + np.random.default_rng(seed).normal(size=(len(labels), FEATURES)), labels)


TEST_DATA = _sample([300] * CLASSES, seed=1)


def training_data(part, parts):
    """Returns one skewed part of the data: 200 samples of each of a few classes, and only 2 of each other class."""
    return _sample([200 if label % parts == part else 2 for label in range(CLASSES)], seed=2 + part)


def initial_weights():
    return np.zeros((FEATURES, CLASSES))


def train(weights, data, steps=STEPS_PER_ROUND):
    """Returns the weights after some steps of gradient descent on the cross-entropy loss."""
    targets = np.eye(CLASSES)[data.labels]
    for _ in range(steps):
        scores = data.features @ weights
        odds = np.exp(scores - scores.max(axis=1, keepdims=True))
        errors = odds / odds.sum(axis=1, keepdims=True) - targets
        gradient = data.features.T @ errors / len(errors) + WEIGHT_DECAY * weights
        weights = weights - LEARNING_RATE * gradient
    return weights


def average(models):
    return np.mean(models, axis=0)


def accuracy(weights):
    """Returns the percentage of the test data that the model classifies correctly."""
    return 100 * float(np.mean((TEST_DATA.features @ weights).argmax(axis=1) == TEST_DATA.labels))


def accuracy_without_gossip(parts):
    """Returns the accuracy of a model that is trained in one place, on the given parts of the data."""
    pooled = Data(np.concatenate([part.features for part in parts]), np.concatenate([part.labels for part in parts]))
    return accuracy(train(initial_weights(), pooled, steps=100))
