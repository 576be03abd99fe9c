package io.rollcall.systemtests.supervisor;

class MongoRecipeIT extends RecipeScenarios {
    @Override
    StockServer server() {
        return StockServer.MONGODB;
    }
}
